"""Search a bundle as it is shown: `sieve.py` rules out raw text, and `hits.py` masks and searches the rest."""
