"""Static checks of a model, with their errors and warnings."""
