"""What the report says, as one dictionary: the JSON report, of which all other reports are views."""
