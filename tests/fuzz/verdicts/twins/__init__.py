"""Other spellings of a model, which must get its verdict. Each function returns None if it does not apply."""
