"""The layout of a chart, from which the HTML page and the images are drawn.

`plan` decides all that does not depend on the width: the time scale, the rows, the bars and the routes of the arrows.
`labels` and `axis` then place the texts and the marks for one width.

Horizontal positions are percentages of the time axis, so texts that do not overlap at one width do not overlap at
a greater width either.  Vertical positions are pixels from the middle of a row, so rows can be expanded without
a script.
"""
