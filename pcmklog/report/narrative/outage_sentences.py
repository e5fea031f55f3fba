"""Say which services were down, when and for how long, no more precisely than the logs show it."""

