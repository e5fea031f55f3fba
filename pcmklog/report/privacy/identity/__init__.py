"""Find the names and addresses that point to a bundle's owner, and map them to stand-ins and back."""
