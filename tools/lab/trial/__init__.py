"""A trial: seeded random faults on one long-lived cluster, with a record of what really happened.

plan.py chooses the cluster and stage.py builds it. driver.py plays episodes (episode.py): each has a kind of fault
(faults/), which acts through a Play (play.py), and ends with the repair. recorder.py watches, and reads no log.
advice/ plays pcmklog's recommended actions before the repair.
`python -m tools.score trial` compares pcmklog's reports with the record.
"""
