"""Models whose processes start in different states."""
