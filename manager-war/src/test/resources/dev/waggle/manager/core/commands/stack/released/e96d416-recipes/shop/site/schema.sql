-- Each deploy runs this in one transaction, so every statement must be safe to repeat.
-- The old release keeps serving meanwhile: add to the schema now, and remove from it a release later.
create table if not exists orders (
  id bigint generated always as identity primary key,
  item text not null,
  placed timestamptz not null default now()
);
