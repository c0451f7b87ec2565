"""Self-contained HTML pages that work offline: a trace, a report of several, and the explorer.

All three show a trace in the viewer that `layout.py` builds and `viewer.js` controls. The scripts of a page are joined
into one, which is the only script that its policy admits. They put the model's text into the page only as text.
"""
