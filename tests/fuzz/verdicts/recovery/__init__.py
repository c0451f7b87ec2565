"""Models with recovery goals, and the rules by which a verdict on a goal is right."""
