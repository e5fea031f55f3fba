"""`pcmklog sequences`: `answer` builds the list or the steps of one sequence, and `views` formats them."""
