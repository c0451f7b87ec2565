"""What each parameter of a model means, from its uses in the IR."""
