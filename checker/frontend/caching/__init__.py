"""The cache of translations, and the fingerprint of a model that keys it."""
