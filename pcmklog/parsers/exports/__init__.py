"""Convert the tables and JSON that log stores, databases and spreadsheets export into log lines."""
