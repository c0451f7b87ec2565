"""Other spellings of a model, which must get its verdict. Each function returns None if it does not apply.

The product runs both spellings and the oracle only the original, so both must have the oracle's verdict and number of
states. A twin that the product rejects is only counted, as in `holds became rejected`. Each twin runs with fixed bounds
and with recovery on the reference engine, and in one native mode or through the whole command.

Two twins have more states than the original, so only their safety verdicts are compared, on the native engine: `split`
(`interruptions.py`), which needs plain crashes and invariants, and `adversary`, which needs a `MessageSet`.

In a campaign, the models with an odd seed have a violation within their declared bounds. A saved failure is the
original, with the twin in its comment.
"""
