"""Repair logs, status output and configuration that were copied from a terminal, a mail or a ticket."""
