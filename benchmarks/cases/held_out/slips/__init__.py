"""More one-line slips in the specifications in `published`, which are held out from tuning."""
