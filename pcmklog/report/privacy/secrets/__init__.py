"""Find passwords, keys and tokens, and mask them."""
