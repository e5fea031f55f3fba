"""Many bundles: an archive of what was found in them, incidents that went alike, and a page on what breaks most."""
