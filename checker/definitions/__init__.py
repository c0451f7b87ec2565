"""All that decides a property, in a form that can be compared across versions of a model and stored in a trace."""
