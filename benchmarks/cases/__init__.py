"""The models and programs that the benchmarks check. benchmarks/README.md describes each folder."""

from pathlib import Path

CASES_FOLDER = Path(__file__).absolute().parent
