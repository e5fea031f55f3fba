"""Small repairs that apply to the lines of any format. A module has `MARKS` and `clean(block)`."""
