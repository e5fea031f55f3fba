"""The former names of `atomic_write`."""

from pcmklog.database import atomic_write

prefix = atomic_write.temporary_prefix
tidy = atomic_write.remove_leftovers
written = atomic_write.open_file
write = atomic_write.write_file
reason = atomic_write.describe_error
in_temporary = atomic_write.describe_temporary_error
temporary_folder = atomic_write.make_temporary_folder
