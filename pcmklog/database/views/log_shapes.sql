create view log_shapes as
select null::timestamptz as time, null::timestamptz as until, null::varchar as node, null::varchar as program,
  null::varchar as level, null::bigint as shape, null::bigint as lines, null::bigint as earlier,
  null::varchar as file, null::bigint as line, null::varchar as text
where false;

comment on view log_shapes is 'Lines of the host and the applications, counted by their text without numbers';
comment on column log_shapes.time is 'When the first of these lines was written, on the common clock';
comment on column log_shapes.until is 'When the last was written';
comment on column log_shapes.node is 'Who logged them';
comment on column log_shapes.program is 'The program that wrote them';
comment on column log_shapes.level is 'Their level, if they state one';
comment on column log_shapes.shape is 'The same number for lines of a program that differ only in numbers and random tokens; null for the rest of a flood';
comment on column log_shapes.lines is 'How many they are; a line in several system logs counts once';
comment on column log_shapes.earlier is 'How many lines of this shape the node has in earlier rows';
comment on column log_shapes.file is 'Where they stand';
comment on column log_shapes.line is 'The number of one of them in that file, as a rule the first';
comment on column log_shapes.text is 'That line';
