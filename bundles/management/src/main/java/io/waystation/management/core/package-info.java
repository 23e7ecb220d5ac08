/**
 * What every domain builds on. It uses no other domain.
 *
 * <ul>
 *   <li>{@code feature} registers a feature, and {@code operation} runs its long operations.
 *   <li>{@code state} and {@code metadata} hold the controller's documents and the node's copy of
 *       them; {@code conversion} converts the files of earlier releases, and {@code merge} merges
 *       two sites' documents.
 *   <li>{@code connect} reads the brokers, {@code rpc} calls other nodes, and {@code outbound}
 *       reaches outside services.
 *   <li>{@code auth} signs users in and checks their roles, and {@code audit} records what they do.
 *   <li>{@code input} and {@code proxy} limit and attribute HTTP requests.
 * </ul>
 *
 * <p>Start with {@code feature.ManagementFeature}, then {@code state.KeyValueCache} and {@code
 * rpc.NodeCalls}.
 */
@NullMarked
package io.waystation.management.core;

import org.jspecify.annotations.NullMarked;
