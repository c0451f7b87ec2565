"""The cache of translations, and the fingerprint of a model that keys it.

The key covers all that a model can reach. Annotations are arbitrary Python, so a record of what the front end read
could be incomplete.
"""
