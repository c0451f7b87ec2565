"""Random walks, which are steered towards rare events."""
