"""Small model-written bugs that lie beyond the declared bounds, each in another direction."""
