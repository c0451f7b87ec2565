"""Protocols, written in the modelling language (`quorate.models.language`).

Users extend these by subclassing. Each rule of a protocol is therefore a method, and `@history` methods write its ghost
state, so handlers stay as short as the paper.
"""
