/**
 * The sample replication strategy {@code hold}: a single replica that rejects writes while a file
 * named {@code hold} exists beside the plugin's jar. It is a template for third-party strategies
 * and depends only on Waystation's SPI.
 */
package com.example.waystation.hold;
