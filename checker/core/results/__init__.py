"""The result of a check or proof, and the code that decides its verdict and coverage."""
