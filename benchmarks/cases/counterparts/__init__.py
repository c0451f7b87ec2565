"""Models that are timed against a bundled protocol in another style, or against another tool's model."""
