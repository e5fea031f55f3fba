"""`pcmklog transition`: what the scheduler planned, and what differs between two plans."""
