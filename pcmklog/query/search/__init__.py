"""The one search over the cached text, which serves `lines`, the view `log` and the server's tool `lines`.

Start with `log_search.py`.  A caller describes what the raw text of a wanted line must contain (`needs.py`), and the
search returns the lines that pass this sieve.  The caller then masks those lines and applies its exact condition, so
the sieve only saves time, and a search reveals nothing that masking hides.
"""
