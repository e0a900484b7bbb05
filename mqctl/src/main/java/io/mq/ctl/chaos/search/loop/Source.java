package io.mq.ctl.chaos.search.loop;

import java.util.List;

/** Proposes trials. The loop keeps track of which have run, and decides when the others do. */
interface Source {

  List<Source> ALL = List.of(new WholeServices(), new Sequences(), new AtPoints());

  /**
   * Returns all that it wants tried, also what has been, with the likeliest first in each share. An
   * attempt keeps its key from one call to the next, and from one release to the next.
   */
  List<Attempt> attempts(Knowledge known);
}
