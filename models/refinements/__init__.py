"""Bundled protocols with a refinement mapping. They are subclasses, so a check of the original does not pay for it."""
