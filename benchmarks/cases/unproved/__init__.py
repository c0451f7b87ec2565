"""Small, correct protocols without lemmas, written as the quick reference teaches. They are model-written."""
