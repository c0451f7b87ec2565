"""The models, helpers and fixtures that several test files share. No test file imports another."""
