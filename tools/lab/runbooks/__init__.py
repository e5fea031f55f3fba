"""Plays each runbook of the advice as pcmklog prints it, and records the verdicts."""
