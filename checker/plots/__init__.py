"""Visualisation of results: state graphs and notebook output."""
