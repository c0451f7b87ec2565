"""Protocols whose guarantee is that a committed entry is never lost."""
