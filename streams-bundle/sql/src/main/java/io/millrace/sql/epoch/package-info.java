/** Epochs: the points between whole transactions at which all sources, tables and views can be read together. */
package io.millrace.sql.epoch;
