"""Models and modes that test what a pass claims: its bounds, and the rest beside a waiver or an expectation."""
