"""The path under which scripts import `standins`; the code is in `report/privacy/`."""
