"""Put the claims about an incident into words.  Nothing is concluded from the result."""
