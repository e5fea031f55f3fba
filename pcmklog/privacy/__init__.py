"""The map of pseudonyms, which is part of the Python interface.  `report/privacy/` applies the map to all output."""
