package io.waystation.console.move;

import jakarta.jms.ConnectionFactory;

import java.util.List;

/**
 * The addresses of one broker, which are all that an application changes when it moves.
 *
 * @param python the arguments of {@code analyst.py}
 */
record Site(ConnectionFactory java, List<String> python, String webSocket) {}
