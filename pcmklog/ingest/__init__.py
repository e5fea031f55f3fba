"""Turn the files of a bundle into events on one clock.

files/      classifies each file and has it read, in further processes if it is large
catalog/    the templates of the known messages
scanner/    turns blocks of lines into rows
recovery/   recognises messages that people cut, edited or quoted
identity/   the node of a file, one event from several files, the release of a node
time/       the year and zone of timestamps, then the offsets between the clocks
origins.py  the source file and the releases that a message comes from
"""
