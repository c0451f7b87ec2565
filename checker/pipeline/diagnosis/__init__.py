"""What makes a search large or keeps it small: likely causes of state explosion, and bounds that are literals."""
