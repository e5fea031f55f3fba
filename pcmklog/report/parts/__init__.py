"""Write the printed parts from the finished JSON report, for one reader.  Each part has one function.

The texts are already masked here, and the notes are applied.  `report/document/` decides where a part appears.
"""
