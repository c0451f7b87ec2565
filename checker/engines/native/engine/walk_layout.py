"""Layout of the archive that steers a family of random walks. Upper-case names become kernel constants."""
