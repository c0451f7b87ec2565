"""The driver of `prove`: its goal, scope, searches and lemma inference."""
